/**
 * How a replica gets the writes that it has missed: from hints ({@code hintedhandoff}), by
 * comparing Merkle trees ({@code antientropy}), and from all other replicas after its disk has lost
 * writes ({@code recovery}).
 */
@NullMarked
package dev.rondo.cluster.repair;

import org.jspecify.annotations.NullMarked;
