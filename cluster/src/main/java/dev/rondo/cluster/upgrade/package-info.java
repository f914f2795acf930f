/**
 * What a rolling upgrade from the previous release needs: the versions of the protocol, and the
 * features that wait for the end of the upgrade. Gossip's {@code OutdatedNodes} refuses older
 * nodes. Code in other packages that serves only the previous release checks a {@link
 * dev.rondo.cluster.upgrade.Feature}, or is marked {@link dev.rondo.cluster.upgrade.KeptFor}. Every
 * package of this module may use these.
 *
 * <p>In this module it may use no other sub-package.
 */
@NullMarked
package dev.rondo.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
