package ordeal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Defines its own copy of every class, except those of the JDK, the SDK and ordeal.shared. */
final class BootLoader extends ClassLoader {
    /** The program cannot be loaded twice. That is no bug of its protocol. */
    static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;

        Failure(String what, Throwable cause) {
            super(what + " in a new class loader" + (cause == null ? "" : " (" + cause + ")")
                + "; to load some classes only once, pass -Dordeal.shared=PREFIX,... to java");
        }

        Failure(String message) {
            super(message);
        }
    }

    private static final String[] SHARED = System.getProperty("ordeal.shared", "").split(",");
    /** Class files by class name. That of a shared or missing class is empty. */
    private static final Map<String, byte[]> FILES = new ConcurrentHashMap<>();

    /** Null until this loader's {@code main} has called {@code serve}. */
    Program program;

    BootLoader(ClassLoader source) {
        super(source instanceof BootLoader ? source.getParent() : source);
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
            throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        byte[] file = FILES.computeIfAbsent(name, this::read);
        Class<?> original = getParent().loadClass(name);
        if (file.length == 0) {
            return original;
        }
        // Libraries read their version from their package, and find files beside their JAR.
        Package from = original.getPackage();
        if (getDefinedPackage(from.getName()) == null) {
            definePackage(from.getName(), from.getSpecificationTitle(),
                from.getSpecificationVersion(), from.getSpecificationVendor(),
                from.getImplementationTitle(), from.getImplementationVersion(),
                from.getImplementationVendor(), null);
        }
        return defineClass(name, file, 0, file.length, original.getProtectionDomain());
    }

    private static boolean isShared(String name) {
        String prefix = name.substring(0, name.lastIndexOf('.') + 1);
        return prefix.equals("ordeal.") || prefix.startsWith("java.")
            || Arrays.stream(SHARED).anyMatch(start -> !start.isEmpty() && name.startsWith(start));
    }

    private byte[] read(String name) {
        URL url = isShared(name) ? null : getResource(name.replace('.', '/') + ".class");
        if (url == null || url.getProtocol().equals("jrt")) {
            return new byte[0];
        }
        try (InputStream file = url.openStream()) {
            return file.readAllBytes();
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
