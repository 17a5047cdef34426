package dev.cairn.spring;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.dao.support.PersistenceExceptionTranslator;

/// Converts the client's exceptions to Spring's. The result is a `TransientDataAccessException`
/// only if the call had no effect and may succeed if it is repeated.
public final class CairnExceptionTranslator implements PersistenceExceptionTranslator {
  @Override
  public @Nullable DataAccessException translateExceptionIfPossible(RuntimeException failure) {
    var message = String.valueOf(failure.getMessage());
    if (failure instanceof ConflictException) {
      return new OptimisticLockingFailureException(message, failure);
    }
    if (failure instanceof DeadlockException) {
      return new CannotAcquireLockException(message, failure);
    }
    if (failure instanceof UnavailableException) {
      return new TransientDataAccessResourceException(message, failure);
    }
    if (failure instanceof RejectedException) {
      return new InvalidDataAccessResourceUsageException(message, failure);
    }
    if (failure instanceof UndeterminedException) {
      return new DataAccessResourceFailureException(message, failure);
    }
    return null;
  }
}
