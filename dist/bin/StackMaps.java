import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.ConstantPoolSharingOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Build tool that adds stack map frames to classes compiled for Java 5 or older. The JVM's AOT cache of linked classes
 * excludes any class without stack maps, and all its subclasses.
 */
final class StackMaps {
    private StackMaps() {}

    /**
     * Rewrites the old class files in place.
     *
     * @param arguments the directory that contains the class files
     */
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        URLClassLoader classes = new URLClassLoader(new URL[] {folder.toUri().toURL()});
        ClassFile format = ClassFile.of(
                StackMapsOption.GENERATE_STACK_MAPS,
                ConstantPoolSharingOption.NEW_POOL, // otherwise methods are copied unchanged, without stack maps
                ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(classes)));
        List<Path> files;
        try (Stream<Path> all = Files.walk(folder)) {
            files = all.filter(file -> file.toString().endsWith(".class")).toList();
        }
        for (Path file : files) {
            ClassModel old = format.parse(file);
            if (old.majorVersion() < ClassFile.JAVA_6_VERSION) {
                Files.write(file, withStackMaps(old, format));
            }
        }
    }

    private static byte[] withStackMaps(ClassModel old, ClassFile format) {
        return format.build(old.thisClass().asSymbol(), made -> {
            made.withVersion(ClassFile.JAVA_8_VERSION, 0);
            old.elementStream()
                    .filter(element -> !(element instanceof ClassFileVersion))
                    .forEach(made::with);
        });
    }
}
