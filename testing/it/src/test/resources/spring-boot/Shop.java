package shop;

import dev.cairn.client.typed.Codecs;
import dev.cairn.client.typed.TypedMap;
import dev.cairn.spring.CurrentTransaction;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
@RestController
public class Shop {
  public record Stock(long count) {}

  static final TypedMap<String, Stock> STOCK =
      TypedMap.of("stock/", Codecs.STRING, Codecs.json(Stock.class));

  private final CurrentTransaction txn;

  Shop(CurrentTransaction txn) {
    this.txn = txn;
  }

  public static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }

  @Transactional(transactionManager = "cairnTransactionManager", readOnly = true)
  public long count() {
    return STOCK.get(txn.reader(), "book").orElseThrow().count;
  }

  @Transactional
  @GetMapping("/add")
  public long add(long count) {
    var sum = STOCK.merge(txn.get(), "book", new Stock(count), (a, b) -> new Stock(a.count + b.count));
    if (sum.count < 0) {
      throw new IllegalArgumentException("out of stock");
    }
    return sum.count;
  }
}
