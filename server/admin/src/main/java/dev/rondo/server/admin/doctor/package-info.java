/**
 * The doctor: whether the cluster is safe, and what else an operator has to know.
 *
 * <p>{@link dev.rondo.server.admin.doctor.Doctor} takes the {@link
 * dev.rondo.server.admin.doctor.Layout} of the cluster as this node sees it, and asks every node
 * for its {@link dev.rondo.server.admin.doctor.Facts}. {@link
 * dev.rondo.server.admin.doctor.Verdict#of} is a pure function of both. The command line, the
 * console and the metrics all show that verdict. {@code server/DOCTOR.md} specifies the questions.
 *
 * <p>In this module it may use {@code json}.
 */
@NullMarked
package dev.rondo.server.admin.doctor;

import org.jspecify.annotations.NullMarked;
