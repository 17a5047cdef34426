package dev.cairn.multiraft.poll;

import static org.assertj.core.api.Assertions.assertThat;

import dev.cairn.base.env.SystemEnv;
import dev.cairn.base.testing.ManualLoop;
import dev.cairn.multiraft.metrics.RaftstoreMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class PollerTest {
  private static final Duration TICK = Duration.ofMillis(250);

  private final ManualLoop loop = new ManualLoop();
  private final List<String> events = new ArrayList<>();
  private final Poller<String> poller =
      new Poller<>(
          loop,
          new SchedulingDelay(loop.clock()),
          new RaftstoreMetrics(loop.clock()),
          () -> events.add("end of round"));

  /// An actor that records its calls.
  private final class RecordingActor implements Actor<String> {
    private final String name;
    private Consumer<String> onMail = _ -> {};
    private Runnable onTick = () -> {};

    RecordingActor(String name) {
      this.name = name;
    }

    @Override
    public void receive(String message) {
      events.add(name + " gets " + message);
      onMail.accept(message);
    }

    @Override
    public void endTurn() {
      events.add(name + " ends its turn");
    }

    @Override
    public void tick() {
      events.add(name + " ticks");
      onTick.run();
    }
  }

  private static <M> Mailbox<M> join(Poller<M> poller, Actor<M> actor) {
    var mailbox = poller.createMailbox(actor);
    poller.add(mailbox);
    return mailbox;
  }

  @Test
  void anAddedMessageWaitsForAWakeUpOrForAnotherMessage() {
    var box = join(poller, new RecordingActor("actor"));
    assertThat(box.tryPostWithoutWake("a", 9)).isTrue();
    loop.runReady();
    assertThat(events).isEmpty();
    box.post("b");
    loop.runReady();
    assertThat(events).startsWith("actor gets a", "actor gets b");

    events.clear();
    assertThat(box.tryPostWithoutWake("c", 9)).isTrue();
    poller.wake();
    loop.runReady();
    assertThat(events).startsWith("actor gets c");
  }

  @Test
  void aRoundDeliversMessagesInOrderThenEndsEachTurnAndTheRound() {
    var first = join(poller, new RecordingActor("first"));
    var second = join(poller, new RecordingActor("second"));
    first.post("a");
    second.post("b");
    first.post("c");
    loop.runReady();
    assertThat(events)
        .containsExactly(
            "first gets a",
            "first gets c",
            "first ends its turn",
            "second gets b",
            "second ends its turn",
            "end of round");
  }

  @Test
  void anActorThatBecomesReadyDuringARoundJoinsIt() {
    var late = join(poller, new RecordingActor("late"));
    var first = new RecordingActor("first");
    first.onMail = _ -> late.post("b");
    join(poller, first).post("a");
    loop.runReady();
    assertThat(events)
        .containsExactly(
            "first gets a",
            "first ends its turn",
            "late gets b",
            "late ends its turn",
            "end of round");
  }

  @Test
  void manyPostsMakeOneRound() {
    var boxes =
        List.of(join(poller, new RecordingActor("one")), join(poller, new RecordingActor("other")));
    loop.runReady();
    for (int i = 0; i < 100; i++) {
      boxes.get(i % 2).post("mail");
    }
    assertThat(loop.queuedTasks()).isEqualTo(1);
    loop.runReady();
    assertThat(events.stream().filter("end of round"::equals)).hasSize(1);
  }

  @Test
  void noRoundRunsWithoutMessages() {
    join(poller, new RecordingActor("idle"));
    loop.runReady();
    assertThat(events).isEmpty();
  }

  @Test
  void aMessageToSelfIsDelivered() {
    var actor = new RecordingActor("actor");
    var box = join(poller, actor);
    actor.onMail =
        message -> {
          if (message.length() < 4) {
            box.post(message + "x");
          }
        };
    box.post("x");
    loop.runReady();
    assertThat(events.stream().filter(event -> event.startsWith("actor gets")))
        .containsExactly("actor gets x", "actor gets xx", "actor gets xxx", "actor gets xxxx");
    assertThat(events).endsWith("actor ends its turn", "end of round");
  }

  @Test
  void aMessageToAnotherActorIsDeliveredBeforeOrAfterItsTurn() {
    var before = new RecordingActor("before");
    var between = new RecordingActor("between");
    var beforeBox = join(poller, before);
    var betweenBox = join(poller, between);
    var after = join(poller, new RecordingActor("after"));
    between.onMail =
        _ -> {
          beforeBox.post("to before");
          after.post("to after");
        };
    beforeBox.post("hello");
    betweenBox.post("hello");
    after.post("hello");
    loop.runReady();
    assertThat(events).contains("before gets to before", "after gets to after");
  }

  @Test
  void aBusyActorDoesNotStarveOthers() {
    var flooded = join(poller, new RecordingActor("flooded"));
    var other = join(poller, new RecordingActor("other"));
    for (int i = 0; i < 10_000; i++) {
      flooded.post("mail");
    }
    other.post("mail");
    loop.runReady();
    assertThat(events.indexOf("other gets mail"))
        .isLessThan(events.lastIndexOf("flooded gets mail"));
    assertThat(events.stream().filter("flooded gets mail"::equals)).hasSize(10_000);
  }

  @Test
  void aFullOrClosedMailboxRejectsTryPostButAcceptsPost() {
    var box = join(poller, new RecordingActor("actor"));
    assertThat(box.tryPost("1", 2)).isTrue();
    assertThat(box.tryPost("2", 2)).isTrue();
    assertThat(box.tryPost("3", 2)).isFalse();
    box.post("4");
    loop.runReady();
    assertThat(box.tryPost("5", 2)).isTrue();
    box.close();
    assertThat(box.tryPost("6", 2)).isFalse();
    box.post("7");
    loop.runReady();
    assertThat(events.stream().filter(event -> event.startsWith("actor gets")))
        .containsExactly(
            "actor gets 1", "actor gets 2", "actor gets 4", "actor gets 5", "actor gets 7");
  }

  @Test
  void eachTickEndsATurnAndTheLastEndsTheRound() {
    join(poller, new RecordingActor("one"));
    join(poller, new RecordingActor("other"));
    poller.startTicking(TICK);
    loop.advance(TICK);
    assertThat(events)
        .containsExactly(
            "one ticks", "one ends its turn", "other ticks", "other ends its turn", "end of round");
  }

  @Test
  void aMessageForTheNextTurnComesWithAnotherMessageOrAfterATick() {
    var box = join(poller, new RecordingActor("actor"));
    poller.startTicking(TICK);
    box.postForNextTurn("a");
    loop.runReady();
    assertThat(events).isEmpty();
    box.post("b");
    loop.runReady();
    assertThat(events).startsWith("actor gets a", "actor gets b");

    box.postForNextTurn("c");
    loop.advance(TICK);
    loop.runReady();
    assertThat(events).contains("actor gets c");
  }

  @Test
  void aClosedMailboxStopsTicking() {
    var box = join(poller, new RecordingActor("actor"));
    poller.startTicking(TICK);
    loop.advance(TICK);
    box.close();
    loop.advance(TICK.multipliedBy(3));
    assertThat(events.stream().filter("actor ticks"::equals)).hasSize(1);
  }

  @Test
  void anActorMayCloseAnotherDuringATick() {
    var closer = new RecordingActor("closer");
    join(poller, closer);
    var other = join(poller, new RecordingActor("other"));
    closer.onTick = other::close;
    poller.startTicking(TICK);
    loop.advance(TICK);
    assertThat(events).doesNotContain("other ticks");
  }

  @Test
  void ticksStayAnIntervalApartAfterASlowActor() {
    var slow = new RecordingActor("slow");
    var watching = new RecordingActor("watching");
    var times = new ArrayList<Duration>();
    var delays = new ArrayList<>(List.of(0, 240, 0, 1_000, 600, 0, 0, 10, 0, 0));
    slow.onTick = () -> loop.clock().advance(Duration.ofMillis(delays.removeFirst()));
    watching.onTick = () -> times.add(Duration.ofNanos(loop.clock().monotonicNanos()));
    join(poller, slow);
    join(poller, watching);
    poller.startTicking(TICK);
    while (!delays.isEmpty()) {
      loop.advance(TICK);
    }
    assertThat(times).hasSize(10);
    for (int i = 1; i < times.size(); i++) {
      assertThat(times.get(i).minus(times.get(i - 1))).isGreaterThanOrEqualTo(TICK);
    }
  }

  @Test
  @Timeout(60)
  void concurrentMessagesArriveOnceAndInPerThreadOrder() throws InterruptedException {
    int threads = 4;
    int actors = 8;
    int each = 20_000;
    var failures = new LinkedBlockingQueue<Throwable>();
    var all = new CountDownLatch(threads * each);
    var disorder = new LinkedBlockingQueue<String>();
    try (var real = SystemEnv.create().loops().open("poller", failures::add)) {
      var clock = SystemEnv.create().clock();
      var busy =
          new Poller<int[]>(
              real, new SchedulingDelay(clock), new RaftstoreMetrics(clock), () -> {});
      var boxes = new ArrayList<Mailbox<int[]>>();
      for (int i = 0; i < actors; i++) {
        boxes.add(join(busy, new OrderCheckingActor(threads, all, disorder)));
      }
      for (int thread = 0; thread < threads; thread++) {
        int number = thread;
        Thread.ofPlatform()
            .start(() -> {
              for (int i = 0; i < each; i++) {
                boxes.get(i % actors).post(new int[] {number, i});
              }
            });
      }
      all.await();
    }
    assertThat(failures).isEmpty();
    assertThat(disorder).isEmpty();
  }

  /// Checks that each thread's messages arrive in ascending order.
  private static final class OrderCheckingActor implements Actor<int[]> {
    private final int[] last;
    private final CountDownLatch all;
    private final LinkedBlockingQueue<String> disorder;

    OrderCheckingActor(int threads, CountDownLatch all, LinkedBlockingQueue<String> disorder) {
      last = new int[threads];
      java.util.Arrays.fill(last, -1);
      this.all = all;
      this.disorder = disorder;
    }

    @Override
    public void receive(int[] message) {
      if (message[1] <= last[message[0]]) {
        disorder.add(message[1] + " after " + last[message[0]]);
      }
      last[message[0]] = message[1];
      all.countDown();
    }

    @Override
    public void endTurn() {}

    @Override
    public void tick() {}
  }
}
