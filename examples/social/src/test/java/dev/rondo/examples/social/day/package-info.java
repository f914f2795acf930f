/**
 * Users who visit the application for {@code scripts/dev/scenario-day}: {@link
 * dev.rondo.examples.social.day.Day} lets {@link dev.rondo.examples.social.day.Visitor}s make
 * requests, a {@link dev.rondo.examples.social.day.Journal} remembers what became of them, and a
 * {@link dev.rondo.examples.social.day.Picture} shows it. It needs the JDK only.
 */
package dev.rondo.examples.social.day;
