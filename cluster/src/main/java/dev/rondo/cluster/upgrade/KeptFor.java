package dev.rondo.cluster.upgrade;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a field that only the nodes or tools of the previous release read. A test fails when that
 * release is no longer the previous one, so that the field is deleted then.
 */
@Target(ElementType.FIELD)
public @interface KeptFor {
  /** The {@link ClusterVersion} of that release. */
  int version();
}
