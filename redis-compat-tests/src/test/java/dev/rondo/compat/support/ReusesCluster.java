package dev.rondo.compat.support;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * A test class that uses the {@link ReusedCluster}. Such classes run one after another, before
 * those that {@linkplain SharesServers share servers}.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Order(3)
@Execution(ExecutionMode.SAME_THREAD)
@ExtendWith(ReusedCluster.class)
public @interface ReusesCluster {}
