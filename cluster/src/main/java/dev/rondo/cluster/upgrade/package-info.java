/**
 * What a rolling upgrade from the previous release needs: the versions of the protocol, the
 * features that wait for the end of the upgrade, and the refusal of older nodes. Code in other
 * packages that serves only the previous release checks a {@link
 * dev.rondo.cluster.upgrade.Feature}, or is marked {@link dev.rondo.cluster.upgrade.KeptFor}. Every
 * package of this module may use these.
 *
 * <p>In this module it may use {@code transport}.
 */
@NullMarked
package dev.rondo.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
