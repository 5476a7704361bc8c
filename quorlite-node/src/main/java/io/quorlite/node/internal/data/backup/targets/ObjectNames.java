package io.quorlite.node.internal.data.backup.targets;

import java.util.stream.Stream;

/** The rule for names in a {@link BackupTarget}, which keeps every name inside its target. */
final class ObjectNames {
    private ObjectNames() {}

    static boolean isValid(String name) {
        return name.chars().noneMatch(Character::isISOControl)
                && Stream.of(name.split("/", -1))
                        .noneMatch(part -> part.isEmpty() || part.equals(".") || part.equals(".."));
    }

    static String checked(String name) {
        if (!isValid(name)) {
            throw new IllegalArgumentException("'" + name + "' is not a valid name for a backup object");
        }
        return name;
    }

    static String checkedFolder(String folder) {
        if (!folder.isEmpty() && !(folder.endsWith("/") && isValid(folder.substring(0, folder.length() - 1)))) {
            throw new IllegalArgumentException("'" + folder + "' is not a folder name that ends with a slash");
        }
        return folder;
    }
}
