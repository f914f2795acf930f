/** Tests of how a request's consistency is chosen. */
@org.jspecify.annotations.NullMarked
package dev.rondo.server.config.consistency;
