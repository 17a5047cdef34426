package dev.cairn.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/// Each user works on a private key range, so that every result is predictable. It runs single,
/// batch and scan operations, and tolerates no failed call.
public final class PrivateKeysLoad extends Load {
  /// The event of a completed call.
  public static final String CALLS = "calls";

  /// The number of keys per user.
  public static final int COUNT = 300;

  private static final int BATCH = 40;

  private final RawKVClient client;

  /// Starts the users with these numbers.
  public PrivateKeysLoad(RawKVClient client, IntStream users) {
    this.client = client;
    users.forEach(user -> addThrottled("user-" + user, new User(user)));
    start();
  }

  /// A key of a user.
  public static ByteString key(int user, int number) {
    return ByteString.copyFromUtf8("own/%d/%04d".formatted(user, number));
  }

  private final class User implements Runnable {
    private final TreeMap<Integer, ByteString> expected = new TreeMap<>();
    private final int user;
    private final SplittableRandom random;

    User(int user) {
      this.user = user;
      this.random = new SplittableRandom(user);
    }

    @Override
    public void run() {
      switch (random.nextInt(6)) {
        case 0 -> put();
        case 1 -> batchPut();
        case 2 -> delete();
        case 3 -> get();
        case 4 -> batchGet();
        default -> scan();
      }
      progress().count(CALLS);
    }

    private ByteString value() {
      return ByteString.copyFromUtf8("value " + random.nextInt());
    }

    private void put() {
      int number = random.nextInt(COUNT);
      var value = value();
      client.put(key(user, number), value);
      expected.put(number, value);
    }

    private void batchPut() {
      var values = new TreeMap<Integer, ByteString>();
      for (int i = 0; i < BATCH; i++) {
        values.put(random.nextInt(COUNT), value());
      }
      var pairs = new HashMap<ByteString, ByteString>();
      values.forEach((number, value) -> pairs.put(key(user, number), value));
      client.batchPut(pairs);
      expected.putAll(values);
    }

    private void delete() {
      int number = random.nextInt(COUNT);
      client.delete(key(user, number));
      expected.remove(number);
    }

    private void get() {
      int number = random.nextInt(COUNT);
      var actual = client.get(key(user, number));
      assertThat(actual).as("get %d", number).isEqualTo(Optional.ofNullable(expected.get(number)));
    }

    private void batchGet() {
      var wanted =
          new TreeMap<ByteString, ByteString>(ByteString.unsignedLexicographicalComparator());
      var keys = new ArrayList<ByteString>();
      for (int i = 0; i < BATCH; i++) {
        int number = random.nextInt(COUNT);
        if (keys.contains(key(user, number))) {
          continue;
        }
        keys.add(key(user, number));
        var value = expected.get(number);
        if (value != null) {
          wanted.put(key(user, number), value);
        }
      }
      var found = new TreeMap<ByteString, ByteString>(wanted.comparator());
      client.batchGet(keys).forEach(pair -> found.put(pair.getKey(), pair.getValue()));
      assertThat(found).as("batch get").isEqualTo(wanted);
    }

    private void scan() {
      int from = random.nextInt(COUNT);
      int to = from + random.nextInt(COUNT - from);
      var found = client.scan(key(user, from), key(user, to));
      assertThat(found.stream().map(pair -> pair.getValue()).toList())
          .as("scan from %d to %d", from, to)
          .isEqualTo(expected.subMap(from, to).values().stream().toList());
    }
  }
}
