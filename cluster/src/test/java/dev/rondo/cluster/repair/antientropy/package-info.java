/** Tests of anti-entropy's parts; whole rounds run in the simulator. */
@org.jspecify.annotations.NullMarked
package dev.rondo.cluster.repair.antientropy;
