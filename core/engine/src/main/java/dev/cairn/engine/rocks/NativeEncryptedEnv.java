package dev.cairn.engine.rocks;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.cairn.engine.cipher.DataKeyRing;
import dev.cairn.engine.cipher.FileCipher;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.Env;
import org.rocksdb.RocksEnv;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// RocksDB's encrypted Env with [FileCipher] as its cipher. Neither the Java nor the C API offers
/// that, so this class subclasses two C++ classes by copying their virtual tables. Nothing else
/// about encryption depends on the C++ layout:
///
/// ```
/// Status      = code(1) flags(7) message(8)       returned through a hidden pointer
/// Slice       = data(8) size(8)
/// std::string = data(8) ...
/// unique_ptr  = object(8)
/// shared_ptr  = object(8) control block(8)        owns nothing without a control block
/// vtable      = offset(8) type(8) destructor(8) deleting destructor(8) method(8)*
/// ```
///
/// Use it only through [RocksEncryption], which checks the platform first. The callbacks run on any
/// thread, and an exception from one would end the JVM.
@SuppressWarnings("restricted") // the launcher enables native access
final class NativeEncryptedEnv {
  private static final Linker LINKER = Linker.nativeLinker();
  private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);
  private static final int WORD = Long.BYTES;
  private static final int TABLE_SLOTS_MAX = 38;
  private static final int PROVIDER_BYTES_MAX = 1024;
  private static final String STRING = "RKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE";

  /// Java passes the hidden pointer only for a struct of more than 16 bytes, but copies only as
  /// many bytes as the returned segment has. [#checkStatusSize] verifies that.
  private static final MemoryLayout STATUS =
      MemoryLayout.structLayout(JAVA_LONG, JAVA_LONG, JAVA_LONG);

  private static final MemorySegment OK = Arena.global().allocateFrom(JAVA_LONG, 0, 0);
  private static final MemorySegment IO_ERROR = Arena.global().allocateFrom(JAVA_LONG, 5, 0);
  private static final long CORRUPTION_CODE = 2;

  private static final Logger log = LoggerFactory.getLogger(NativeEncryptedEnv.class);
  private static final MethodHandle NEW_ARRAY = downcall("_Znam", 1);
  private static final MethodHandle DELETE_ARRAY =
      LINKER.downcallHandle(symbol("_ZdaPv"), words(JAVA_LONG, 1).dropReturnLayout());

  // The state of the C++ objects, by their addresses.
  private static final Map<Long, WeakReference<DataKeyRing>> PROVIDERS = new ConcurrentHashMap<>();
  private static final Map<Long, FileCipher> STREAMS = new ConcurrentHashMap<>();

  private static final long STREAM_TABLE = streamTable();
  private static final long PROVIDER_TABLE = providerTable();

  private NativeEncryptedEnv() {}

  /// An Env that works while `keys` is reachable. Its 2 KiB of native memory are never freed.
  static Env create(DataKeyRing keys) throws Throwable {
    checkStatusSize();
    long provider = Arena.global().allocate(PROVIDER_BYTES_MAX, 2 * WORD).address();
    downcall("_ZN7rocksdb21CTREncryptionProviderC1ERKSt10shared_ptrINS_11BlockCipherEE", 2)
        .invoke(provider, sharedPointer(0));
    MEMORY.set(JAVA_LONG, provider, PROVIDER_TABLE);
    PROVIDERS.put(provider, new WeakReference<>(keys));
    var newEnv =
        downcall(
            "_ZN7rocksdb15NewEncryptedEnvEPNS_3EnvERKSt10shared_ptrINS_18EncryptionProviderEE", 2);
    long env =
        (long) newEnv.invokeExact(Env.getDefault().getNativeHandle(), sharedPointer(provider));
    skipDestructorsAtExit();
    var wrapper = RocksEnv.class.getDeclaredConstructor(long.class);
    wrapper.setAccessible(true);
    return wrapper.newInstance(env);
  }

  /// At exit, a static destructor of the default Env joins RocksDB's threads. One that has made a
  /// callback would wait forever to detach from the halted JVM. This handler is registered later,
  /// so it runs first, and ends the process with its exit code. Java's shutdown hooks have run by
  /// then.
  private static void skipDestructorsAtExit() throws Throwable {
    var libc = LINKER.defaultLookup();
    var onExit = LINKER.downcallHandle(libc.findOrThrow("on_exit"), words(JAVA_INT, 2));
    if ((int) onExit.invokeExact(libc.findOrThrow("_exit").address(), 0L) != 0) {
      throw new IllegalStateException("on_exit failed");
    }
  }

  private static void checkStatusSize() throws Throwable {
    var result = Arena.ofAuto().allocateFrom(JAVA_LONG, -1, -1, -1);
    var type = words(STATUS, 0);
    LINKER.downcallHandle(upcall("accept", type), type).invoke((SegmentAllocator) (_, _) -> result);
    if (!Arrays.equals(result.toArray(JAVA_LONG), new long[] {0, 0, -1})) {
      throw new IllegalStateException("this JVM does not return a Status as 16 bytes");
    }
  }

  private static long streamTable() {
    long table = copyTable("_ZTVN7rocksdb15CTRCipherStreamE");
    override(table, "_ZN7rocksdb23BlockAccessCipherStream7EncryptEmPcm", "applyCipher", 4);
    override(table, "_ZN7rocksdb23BlockAccessCipherStream7DecryptEmPcm", "applyCipher", 4);
    var destructor = upcall("deleteStream", FunctionDescriptor.ofVoid(JAVA_LONG));
    MEMORY.set(JAVA_LONG, table + WORD, destructor.address());
    return table;
  }

  private static long providerTable() {
    long table = copyTable("_ZTVN7rocksdb21CTREncryptionProviderE");
    var createPrefix = "_ZNK7rocksdb21CTREncryptionProvider15CreateNewPrefixE" + STRING + "Pcm";
    var createStream =
        "_ZN7rocksdb21CTREncryptionProvider18CreateCipherStreamE"
            + STRING
            + "RKNS_10EnvOptionsERNS_5SliceEPSt10unique_ptrINS_23BlockAccessCipherStreamESt14default_deleteISF_EE";
    override(table, createPrefix, "createHeader", 4);
    override(table, createStream, "createStream", 5);
    // These two would require a BlockCipher, which is not used.
    override(table, "_ZN7rocksdb12Configurable14PrepareOptionsERKNS_13ConfigOptionsE", "accept", 0);
    override(
        table,
        "_ZNK7rocksdb12Configurable15ValidateOptionsERKNS_9DBOptionsERKNS_19ColumnFamilyOptionsE",
        "accept",
        0);
    return table;
  }

  static MemorySegment accept() {
    return OK;
  }

  static MemorySegment createHeader(long provider, long fileName, long header, long length) {
    try {
      MEMORY.asSlice(header, length).asByteBuffer().put(FileCipher.create(keys(provider)).header());
      return OK;
    } catch (Throwable e) {
      return failed(e);
    }
  }

  static MemorySegment createStream(
      long provider, long fileName, long options, long slice, long result) {
    try {
      var header = MEMORY.asSlice(word(slice), word(slice + WORD)).asByteBuffer();
      var cipher = FileCipher.parse(header, keys(provider));
      if (cipher == null) {
        return corruption("damaged encryption header in " + MEMORY.getString(word(fileName)));
      }
      long stream = (long) NEW_ARRAY.invokeExact((long) WORD);
      MEMORY.set(JAVA_LONG, stream, STREAM_TABLE);
      STREAMS.put(stream, cipher);
      MEMORY.set(JAVA_LONG, result, stream);
      return OK;
    } catch (Throwable e) {
      return failed(e);
    }
  }

  static MemorySegment applyCipher(long stream, long offset, long data, long length) {
    try {
      var bytes = MEMORY.asSlice(data, length);
      Objects.requireNonNull(STREAMS.get(stream)).apply(offset, bytes, bytes);
      return OK;
    } catch (Throwable e) {
      return failed(e);
    }
  }

  static void deleteStream(long stream) {
    try {
      STREAMS.remove(stream);
      DELETE_ARRAY.invokeExact(stream);
    } catch (Throwable e) {
      var _ = failed(e);
    }
  }

  private static DataKeyRing keys(long provider) {
    return Objects.requireNonNull(Objects.requireNonNull(PROVIDERS.get(provider)).get());
  }

  /// The Status takes ownership of the copy of the message.
  private static MemorySegment corruption(String message) throws Throwable {
    long copy = (long) NEW_ARRAY.invokeExact(message.getBytes(UTF_8).length + 1L);
    MEMORY.setString(copy, message);
    return Arena.ofAuto().allocateFrom(JAVA_LONG, CORRUPTION_CODE, copy);
  }

  /// An I/O error and not corruption, which would cause the removal of an intact file.
  private static MemorySegment failed(Throwable cause) {
    log.atError().setCause(cause).log("the cipher failed; RocksDB reports that as an I/O error");
    return IO_ERROR;
  }

  /// Returns the address of the copy's first slot, to which objects point.
  private static long copyTable(String name) {
    var copy = Arena.global().allocate(JAVA_LONG, 2 + TABLE_SLOTS_MAX);
    return copy.copyFrom(symbol(name).reinterpret(copy.byteSize())).address() + 2 * WORD;
  }

  /// Finds the slot by the function in it, so that no slot number is assumed.
  private static void override(long table, String function, String callback, int parameters) {
    long original = symbol(function).address();
    for (long slot = table; slot < table + WORD * TABLE_SLOTS_MAX; slot += WORD) {
      if (word(slot) == original) {
        MEMORY.set(JAVA_LONG, slot, upcall(callback, words(STATUS, parameters)).address());
        return;
      }
    }
    throw new IllegalStateException("no virtual table has " + function);
  }

  private static MemorySegment upcall(String callback, FunctionDescriptor type) {
    try {
      var method =
          MethodHandles.lookup()
              .findStatic(NativeEncryptedEnv.class, callback, type.toMethodType());
      return LINKER.upcallStub(method, type, Arena.global());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(callback, e);
    }
  }

  private static MethodHandle downcall(String function, int parameters) {
    return LINKER.downcallHandle(symbol(function), words(JAVA_LONG, parameters));
  }

  private static FunctionDescriptor words(MemoryLayout result, int parameters) {
    return FunctionDescriptor.of(
        result, Collections.nCopies(parameters, JAVA_LONG).toArray(MemoryLayout[]::new));
  }

  private static MemorySegment symbol(String name) {
    return SymbolLookup.loaderLookup().findOrThrow(name);
  }

  private static long sharedPointer(long object) {
    return Arena.global().allocateFrom(JAVA_LONG, object, 0).address();
  }

  private static long word(long address) {
    return MEMORY.get(JAVA_LONG, address);
  }
}
