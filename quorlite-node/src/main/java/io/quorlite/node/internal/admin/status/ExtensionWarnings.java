package io.quorlite.node.internal.admin.status;

import io.quorlite.node.internal.admin.api.ClusterStatus;
import io.quorlite.node.internal.admin.api.NodeStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Builds the status warnings about members that lack an SQL extension, function or collation of another member. Does no
 * I/O.
 */
final class ExtensionWarnings {
    private ExtensionWarnings() {}

    static List<ClusterStatus.Warning> withWarnings(
            List<ClusterStatus.Warning> warnings, Collection<NodeStatus> members) {
        Map<String, List<String>> byMember = new TreeMap<>();
        members.forEach(member -> byMember.put(
                member.name(), Objects.requireNonNullElse(member.resources().sqlExtensions(), List.of())));
        List<ClusterStatus.Warning> all = new ArrayList<>(warnings);
        byMember.forEach((name, own) -> {
            String missing = byMember.values().stream()
                    .flatMap(List::stream)
                    .filter(each -> !own.contains(each))
                    .distinct()
                    .collect(Collectors.joining(", "));
            if (!missing.isEmpty()) {
                all.add(new ClusterStatus.Warning(
                        "W-SQL-EXTENSIONS",
                        name + " lacks the SQL " + missing
                                + ", so statements can fail there. Give all nodes the same extensions and functions"));
            }
        });
        return all;
    }
}
