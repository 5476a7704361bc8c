package io.quorlite.jdbc.internal.metadata;

/** The driver's version, read from its JAR manifest. */
public final class DriverVersion {
    /** The version string, or "0.0" if the classes are not loaded from a JAR. */
    static final String TEXT;

    public static final int MAJOR;
    public static final int MINOR;

    static {
        String version = DriverVersion.class.getPackage().getImplementationVersion();
        TEXT = version == null ? "0.0" : version;
        String[] parts = TEXT.split("[^0-9]", 3);
        MAJOR = Integer.parseInt(parts[0]);
        MINOR = Integer.parseInt(parts[1]);
    }

    private DriverVersion() {}
}
