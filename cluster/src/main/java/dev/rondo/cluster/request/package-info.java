/**
 * The path of a request through the cluster. It enters in {@code dispatch}, which passes it to
 * {@code read}, to the {@code coordinator} of writes, or to {@code transaction}, whose work runs on
 * a private view from {@code scratch}. The package {@code quorum} says how many replicas a level
 * needs, and {@code forward} carries commands to the node that runs them. The package {@code clone}
 * delivers the copy of a large collection to its replicas.
 */
@NullMarked
package dev.rondo.cluster.request;

import org.jspecify.annotations.NullMarked;
