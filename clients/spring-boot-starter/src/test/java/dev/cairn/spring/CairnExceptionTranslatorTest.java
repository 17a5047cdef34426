package dev.cairn.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.DeadlockException;
import dev.cairn.client.error.RejectedException;
import dev.cairn.client.error.UnavailableException;
import dev.cairn.client.error.UndeterminedException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.dao.NonTransientDataAccessException;
import org.springframework.dao.TransientDataAccessException;

final class CairnExceptionTranslatorTest {
  private final CairnExceptionTranslator translator = new CairnExceptionTranslator();

  private void assertTranslatedTo(Class<?> type, RuntimeException... failures) {
    assertThat(List.of(failures))
        .allSatisfy(failure ->
            assertThat(translator.translateExceptionIfPossible(failure))
                .isInstanceOf(type)
                .hasCause(failure));
  }

  @Test
  void aCallThatMayBeRepeatedIsTransient() {
    assertTranslatedTo(
        TransientDataAccessException.class,
        new ConflictException("conflict", null),
        new DeadlockException("deadlock", null),
        new UnavailableException("no leader", null));
  }

  @Test
  void aCallThatMayHaveWrittenOrCannotSucceedIsNotTransient() {
    assertTranslatedTo(
        NonTransientDataAccessException.class,
        new UndeterminedException("no response", null),
        new RejectedException("key too long", null));
  }

  @Test
  void otherExceptionsAreLeftToOtherTranslators() {
    assertThat(translator.translateExceptionIfPossible(new IllegalStateException())).isNull();
  }
}
