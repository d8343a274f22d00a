package dev.synod.spring;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

/** The call that ShedLock's interceptor gets. If the job is due, {@code body} runs under its lock. */
record JobCall(MethodInvocation original, MethodInterceptor body) implements MethodInvocation {
    @Override
    public @Nullable Object proceed() throws Throwable {
        return body.invoke(original);
    }

    @Override
    public Method getMethod() {
        return original.getMethod();
    }

    @Override
    public @Nullable Object[] getArguments() {
        return original.getArguments();
    }

    @Override
    public @Nullable Object getThis() {
        return original.getThis();
    }

    @Override
    public AccessibleObject getStaticPart() {
        return original.getStaticPart();
    }
}
