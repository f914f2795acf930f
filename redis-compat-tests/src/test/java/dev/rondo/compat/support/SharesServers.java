package dev.rondo.compat.support;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A test class that uses {@link SharedServers}. Such classes run one after another, beside those
 * that have their own.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Order(4)
@Execution(ExecutionMode.SAME_THREAD)
@ExtendWith(SharedServers.Resolver.class)
public @interface SharesServers {}
