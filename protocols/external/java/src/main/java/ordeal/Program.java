package ordeal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;

/** The arguments of {@link Ordeal#serve}, from one copy of the user's classes. */
record Program(Class<?> main, String[] args, Protocol protocol, Node.Factory factory) {
    /** Leaves a repeated {@code main} at its call of {@code serve}. */
    private static final class Served extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Describes the program that is calling {@code serve}. In a reload, it does not return. */
    static Program ofCaller(String[] args, Protocol protocol, Node.Factory factory) {
        Class<?> main = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(frames -> frames.filter(Program::isMain).findFirst())
            .orElseThrow(() -> new IllegalStateException(
                "Ordeal.serve must be called from a static method main(String[])"))
            .getDeclaringClass();
        if (main.getPackageName().equals(Program.class.getPackageName())) {
            throw new IllegalStateException("all nodes share the classes of the package ordeal; "
                + "move " + main.getName() + " to another package");
        }
        var program = new Program(main, args.clone(), protocol, factory);
        if (Thread.currentThread().getContextClassLoader() instanceof BootLoader loader) {
            loader.program = program;
            throw new Served();
        }
        return program;
    }

    /** Scala and Kotlin can have an instance method of this name behind the static one. */
    private static boolean isMain(StackWalker.StackFrame frame) {
        try {
            return frame.getMethodName().equals("main")
                && Modifier.isStatic(mainOf(frame.getDeclaringClass()).getModifiers());
        } catch (NoSuchMethodException absent) {
            return false;
        }
    }

    private static Method mainOf(Class<?> type) throws NoSuchMethodException {
        return type.getDeclaredMethod("main", String[].class);
    }

    ClassLoader loader() {
        return main.getClassLoader();
    }

    /** Returns a copy of the program whose static fields are as in a new process. */
    Program reload() {
        var loader = new BootLoader(loader());
        Throwable cause = null;
        Thread.currentThread().setContextClassLoader(loader);
        try {
            Method method = mainOf(loader.loadClass(main.getName()));
            method.setAccessible(true);
            method.invoke(null, (Object) args.clone());
        } catch (InvocationTargetException thrown) {
            cause = thrown.getCause();
        } catch (ReflectiveOperationException | LinkageError thrown) {
            cause = thrown;
        }
        if (loader.program == null) {
            throw new BootLoader.Failure("main did not reach Ordeal.serve", cause);
        }
        return loader.program;
    }
}
