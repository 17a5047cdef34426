package dev.cairn.it.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.cairn.embedded.CairnCluster;
import dev.cairn.embedded.EmbeddedCluster;
import dev.cairn.examples.BankTransfer;
import dev.cairn.examples.OrderSaga;
import dev.cairn.examples.QuickStart;
import dev.cairn.examples.WatchedCache;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs each example and checks what it prints.
@CairnCluster(stores = 1)
@Tag("full")
final class ExamplesTest {
  @Test
  void quickStartCountsItsRuns(EmbeddedCluster cluster) {
    assertThat(run(QuickStart::main, cluster)).containsExactly("hello", "visits: 1");
    assertThat(run(QuickStart::main, cluster)).containsExactly("hello", "visits: 2");
  }

  @Test
  void bankTransfersKeepTheTotal(EmbeddedCluster cluster) {
    assertThat(run(BankTransfer::main, cluster)).containsExactly("total: 500");
  }

  @Test
  void theCacheFollowsAChange(EmbeddedCluster cluster) {
    assertThat(
            run(
                arguments ->
                    assertThatCode(() -> WatchedCache.main(arguments)).doesNotThrowAnyException(),
                cluster))
        .containsExactly("tea: 3", "tea: 4");
  }

  @Test
  void failedOrdersAreUndone(EmbeddedCluster cluster) {
    assertThat(run(OrderSaga::main, cluster))
        .containsExactly(
            "2 books: COMPLETED",
            "4 books: COMPENSATED, step 'stock' failed: shop/stock is too low",
            "3 books: COMPENSATED, step 'payment' failed: shop/credit is too low",
            "{shop/credit=40, shop/stock=3}");
  }

  @Test
  void theReadmeShowsQuickStart() throws IOException {
    var source =
        Files.readString(
            Path.of("../../clients/examples/src/main/java/dev/cairn/examples/QuickStart.java"));
    assertThat(Path.of("../../README.md"))
        .content(UTF_8)
        .contains("```java\n" + source.substring(source.indexOf("import ")) + "```");
  }

  @SuppressWarnings("SystemOut") // the examples print their results
  private static List<String> run(Consumer<String[]> main, EmbeddedCluster cluster) {
    var arguments = new String[] {cluster.pdAddresses()};
    var output = new ByteArrayOutputStream();
    var original = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      main.accept(arguments);
    } finally {
      System.setOut(original);
    }
    return output.toString(UTF_8).lines().toList();
  }
}
