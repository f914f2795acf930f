/**
 * The console in the browser: its files, its logins, and the JSON that its web pages show.
 *
 * <p>{@link dev.rondo.server.admin.console.Console} routes the requests, {@code ConsoleAccess} has
 * the rules of access, and {@code ConsoleApi} asks the nodes. Nothing here changes the cluster. The
 * files are in this package's directory of the resources; they need no build.
 *
 * <p>The files build elements with {@code dom.js} and never from markup, which the page's content
 * security policy enforces.
 *
 * <p>In this module it may use {@code acl}, {@code audit}, {@code census}, {@code clustermetadata},
 * {@code command}, {@code config}, {@code doctor} and {@code json}.
 */
@NullMarked
package dev.rondo.server.admin.console;

import org.jspecify.annotations.NullMarked;
