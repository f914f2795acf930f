package dev.rondo.compat.support;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test class that uses the {@link ReusedCluster}. Such classes run together, so that it does not
 * idle beside other tests.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Tag("reused-cluster")
@ExtendWith(ReusedCluster.class)
public @interface ReusesCluster {}
