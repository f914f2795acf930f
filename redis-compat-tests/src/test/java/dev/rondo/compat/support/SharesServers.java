package dev.rondo.compat.support;

import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test class that uses {@link SharedServers}. Such classes run together, so that no server idles
 * beside other tests.
 */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Tag("shared-servers")
@ExtendWith(SharedServers.Resolver.class)
public @interface SharesServers {}
