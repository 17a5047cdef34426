package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.cairn.client.ApiVersion;
import dev.cairn.client.CairnClient;
import dev.cairn.client.Range;
import dev.cairn.client.error.ConflictException;
import dev.cairn.client.error.UndeterminedException;
import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.spring.CurrentTransaction;
import dev.cairn.spring.JacksonCodecs;
import dev.cairn.spring.RetryOnConflict;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.TransientDataAccessResourceException;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The properties cairn.* stand for a production cluster, which the test must not use. */
@CairnCluster(stores = 1, apiVersion = ApiVersion.V2)
@SpringBootTest(
    webEnvironment = SpringBootTest.WebEnvironment.NONE,
    properties = {
      "cairn.pd[0]=not an address",
      "cairn.tls.ca=missing.pem",
      "cairn.keyspace=shop",
      "cairn.timeout=2m",
      "cairn.connect-timeout=2m",
      "spring.transaction.cairn.mode=optimistic",
      "spring.transaction.cairn.translate-exceptions=true",
      "spring.aop.proxy-target-class=false",
      "spring.jackson.property-naming-strategy=SNAKE_CASE",
      "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration,org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
    })
@Import(OptionsTest.Service.class)
class OptionsTest {
  public interface Methods {
    @RetryOnConflict
    default void withoutTransaction(Runnable body) {
      body.run();
    }

    @Transactional
    default void once(Runnable body) {
      body.run();
    }

    @jakarta.transaction.Transactional
    default void jakarta(Runnable body) {
      body.run();
    }

    @RetryOnConflict
    @Transactional
    default void repeated(Runnable body) {
      body.run();
    }

    @RetryOnConflict
    @Transactional(isolation = Isolation.SERIALIZABLE)
    default void serializable(Runnable body) {
      body.run();
    }

    @RetryOnConflict
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    default void separate(Runnable body) {
      body.run();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW, timeout = 5)
    default void hurried(Runnable body) {
      body.run();
    }
  }

  static class Service implements Methods {}

  public record User(String userName, Map<String, Object> ids, @JsonIgnore String secret) {}

  @Autowired CairnClient client;
  @Autowired CurrentTransaction txn;
  @Autowired Methods methods;
  @Autowired ObjectMapper mapper;
  int runs;

  /** Writes a key that another transaction changes during the first run. */
  void conflictOnce() {
    var value = txn.reader().get("contended").orElse("");
    if (++runs == 1) {
      client.txn().execute(other -> other.put("contended", "other"));
    }
    txn.get().put("contended", value + "+own");
  }

  @Nested
  class Wiring {
    @Test
    void theBeansUseTheTestCluster(EmbeddedCluster cluster) {
      methods.once(() -> txn.get().put("wired", "1"));
      try (var direct =
          CairnClient.builder(cluster.pdAddresses())
              .keyspace("shop")
              .connectTimeout(Duration.ofMinutes(2))
              .connect()) {
        assertEquals(Optional.of("1"), direct.txn().snapshot().get("wired"));
      }
      assertTrue(AopUtils.isJdkDynamicProxy(methods));
    }
  }

  @Test
  void aSerializableMethodDoesNotJoinAWeakerTransaction() {
    assertThrows(
        IllegalTransactionStateException.class,
        () -> methods.once(() -> methods.serializable(() -> runs++)));
    methods.serializable(() -> methods.serializable(() -> runs++));
    assertEquals(1, runs);
  }

  @Test
  void aReadTakesNoLockAndNoUpdateIsLost() {
    assertThrows(OptimisticLockingFailureException.class, () -> methods.once(this::conflictOnce));
    assertEquals(Optional.of("other"), txn.reader().get("contended"));
  }

  @Test
  void aPhantomRepeatsASerializableMethod() {
    methods.serializable(() -> {
      int seats = txn.reader().scan(Range.prefix("seat/")).toList().size();
      if (++runs == 1) {
        methods.separate(() -> txn.get().put("seat/1", "taken"));
      }
      txn.get().put("seats", "" + seats);
    });
    assertEquals(Optional.of("1"), txn.reader().get("seats"));
  }

  @Test
  void aSeparateTransactionIsRepeatedAlone() {
    methods.once(() -> methods.separate(this::conflictOnce));
    assertEquals(Optional.of("other+own"), txn.reader().get("contended"));
  }

  @Test
  void aSeriesOfTransactionsIsNotRepeated() {
    Runnable series =
        () -> {
          methods.separate(this::conflictOnce);
          throw new ConflictException("of a second transaction", null);
        };
    assertThrows(ConflictException.class, () -> methods.withoutTransaction(series));
    assertEquals(2, runs);
  }

  @Test
  void aMethodThatJoinsIsNotRepeated() {
    Runnable conflict =
        () -> {
          runs++;
          throw new ConflictException("conflict", null);
        };
    assertThrows(
        OptimisticLockingFailureException.class,
        () -> methods.once(() -> methods.repeated(() -> methods.hurried(conflict))));
    assertEquals(1, runs);
  }

  @Test
  void aMethodThatMayHaveWrittenIsNotRepeated() {
    var conflict = new ConflictException("conflict", null);
    var failsAfterCommit =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            runs++;
            throw conflict;
          }
        };
    assertThrows(
        OptimisticLockingFailureException.class,
        () ->
            methods.separate(
                () -> TransactionSynchronizationManager.registerSynchronization(failsAfterCommit)));
    Runnable unknown =
        () -> {
          runs++;
          throw new UndeterminedException("unknown", conflict);
        };
    assertThrows(DataAccessResourceFailureException.class, () -> methods.separate(unknown));
    assertEquals(2, runs);
  }

  @Test
  void exceptionsAreAlsoTranslatedForJakartasAnnotation() {
    Runnable conflict =
        () -> {
          txn.get().put("jakarta", "1");
          throw new ConflictException("conflict", null);
        };
    assertThrows(OptimisticLockingFailureException.class, () -> methods.jakarta(conflict));
    assertEquals(Optional.empty(), txn.reader().get("jakarta"));
  }

  @Test
  void theTimeoutEndsAWaitForALock() {
    Runnable lock = () -> txn.get().getForUpdate("held");
    methods.once(() -> {
      lock.run();
      var failure =
          assertThrows(TransientDataAccessResourceException.class, () -> methods.hurried(lock));
      assertTrue(failure.getMessage().contains("lock wait timeout"), failure.getMessage());
    });
  }

  @Test
  void theCodecFollowsTheApplicationsMapper() {
    var codec = JacksonCodecs.of(mapper, User.class);
    var ids = Map.<String, Object>of("id", 9007199254740993L);
    var json = new String(codec.encode(new User("u", ids, "secret")));
    assertEquals("{\"user_name\":\"u\",\"ids\":{\"id\":9007199254740993}}", json);
    assertEquals(new User("u", ids, null), codec.decode(json.getBytes()));
    for (var invalid : new String[] {"", "null", "{", json + json}) {
      assertThrows(IllegalArgumentException.class, () -> codec.decode(invalid.getBytes()));
    }
  }
}
