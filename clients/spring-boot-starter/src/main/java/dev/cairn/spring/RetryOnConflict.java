package dev.cairn.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Runs a `@Transactional` method again if a conflict or deadlock has rolled back its Cairn
/// transaction, until the timeout of the client has passed. The method should have no effects
/// outside that transaction.
///
/// A method that joins its caller's transaction is not repeated; annotate the caller. A commit with
/// an unknown outcome is never repeated.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface RetryOnConflict {}
