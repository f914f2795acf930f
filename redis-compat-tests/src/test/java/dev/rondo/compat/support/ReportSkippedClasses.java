package dev.rondo.compat.support;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Skips each test of a class whose {@code @BeforeAll} method lacks a prerequisite. Surefire would
 * report such a class as one without tests, and drop the reason.
 */
public final class ReportSkippedClasses
    implements LifecycleMethodExecutionExceptionHandler, ExecutionCondition {
  private static final Namespace NAMESPACE = Namespace.create(ReportSkippedClasses.class);
  private static final String REASON = "reason";

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable thrown)
      throws Throwable {
    if (!(thrown instanceof TestAbortedException)) {
      throw thrown;
    }
    context.getStore(NAMESPACE).put(REASON, thrown.getMessage());
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    String reason = context.getStore(NAMESPACE).get(REASON, String.class);
    return reason == null
        ? ConditionEvaluationResult.enabled("its class has started")
        : ConditionEvaluationResult.disabled(reason);
  }
}
