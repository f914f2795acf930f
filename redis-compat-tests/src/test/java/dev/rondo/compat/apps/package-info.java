/**
 * Libraries that applications use, as they are: Spring Session, Redisson, Bucket4j and
 * connect-redis. Each runs against one node, and against three of which one is killed while the
 * application continues ({@link dev.rondo.compat.apps.Loss}).
 */
@NullMarked
package dev.rondo.compat.apps;

import org.jspecify.annotations.NullMarked;
