package dev.cairn.pd.feature.function;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import dev.cairn.base.config.ByteSize;
import dev.cairn.pd.service.etcd.BlockingEtcd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import kvproto.cairnpb.FunctionDefinition;
import kvproto.mvccpb.KeyValue;

/// Keeps each function's definition in etcd, under `/cairn/function/NAME`. Thread-safe; calls
/// block.
public final class FunctionCatalog {
  private static final String DIRECTORY = "/cairn/function/";

  /// What a function's name must match.
  public static final String NAME = "[a-z][a-z0-9_-]{0,63}";

  private static final Set<String> BUILT_IN =
      Set.of("add", "min", "max", "append", "put_if", "scan");
  private static final int FUNCTIONS_MAX = 100;
  private static final int CPU_MILLIS_MAX = 1_000;
  private static final int VERSION_DIGITS = 12;
  private static final ByteSize MEMORY_MIN = ByteSize.ofKib(64);
  private static final ByteSize MEMORY_MAX = ByteSize.ofMib(32);
  private static final ByteSize MODULE_MAX = ByteSize.ofKib(512);

  /// Every store holds all modules in parsed form, and gets them in one message.
  private static final ByteSize TOTAL_MAX = ByteSize.ofMib(2);

  private final BlockingEtcd etcd;

  public FunctionCatalog(BlockingEtcd etcd) {
    this.etcd = etcd;
  }

  /// In the order of their names.
  public List<FunctionDefinition> list() {
    var definitions = new ArrayList<FunctionDefinition>();
    for (KeyValue pair : etcd.list(DIRECTORY)) {
      var in = pair.getValue().newCodedInput();
      in.enableAliasing(true);
      try {
        var definition = FunctionDefinition.parseFrom(in);
        validate(definition);
        definitions.add(definition);
      } catch (IOException | IllegalArgumentException _) {
        // An etcd client has put something else here.
      }
    }
    return definitions;
  }

  /// Adds or replaces a function and returns its version. Throws [IllegalArgumentException] if it
  /// exceeds a limit.
  public synchronized String deploy(FunctionDefinition definition) {
    validate(definition);
    var others =
        list().stream().filter(other -> !other.getName().equals(definition.getName())).toList();
    long total =
        definition.getSerializedSize()
            + others.stream().mapToLong(FunctionDefinition::getSerializedSize).sum();
    checkArgument(
        others.size() < FUNCTIONS_MAX && total <= TOTAL_MAX.bytes(),
        "a cluster holds at most %s functions with %s in total; delete one first",
        FUNCTIONS_MAX,
        TOTAL_MAX);
    var stored = definition.toBuilder().clearVersion();
    stored.setVersion(
        Hashing.sha256()
            .hashBytes(stored.build().toByteArray())
            .toString()
            .substring(0, VERSION_DIGITS));
    etcd.put(key(definition.getName()), stored.build().toByteString());
    return stored.getVersion();
  }

  /// Returns whether the function existed.
  public boolean delete(String name) {
    checkName(name);
    return etcd.delete(key(name));
  }

  /// Throws [IllegalArgumentException] for an invalid name, size or limit. It does not read the
  /// module.
  public static void validate(FunctionDefinition definition) {
    checkName(definition.getName());
    checkArgument(
        definition.getModule().size() <= MODULE_MAX.bytes(),
        "the module has %s bytes; the limit is %s",
        definition.getModule().size(),
        MODULE_MAX);
    checkArgument(
        definition.getCpuMillisMax() > 0 && definition.getCpuMillisMax() <= CPU_MILLIS_MAX,
        "the time limit must be from 1 to %s ms",
        CPU_MILLIS_MAX);
    checkArgument(
        definition.getMemoryBytesMax() >= MEMORY_MIN.bytes()
            && definition.getMemoryBytesMax() <= MEMORY_MAX.bytes(),
        "the memory limit must be from %s to %s",
        MEMORY_MIN,
        MEMORY_MAX);
    checkArgument(
        definition.getCallersCount() <= 100
            && definition.getCallersList().stream()
                .allMatch(name -> name.matches("\\P{Cc}{1,256}")),
        "there may be 100 allowed callers, each a name of 1 to 256 printable characters");
  }

  private static void checkName(String name) {
    checkArgument(
        name.matches(NAME),
        "a function's name has up to 64 lowercase letters, digits, - and _, and begins with a letter");
    checkArgument(!BUILT_IN.contains(name), "%s is a built-in function", name);
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(DIRECTORY + name);
  }
}
