package dev.cairn.compat.api;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.ClassFile;

/// Records a release's API for `PublicApiTest`; run by `testing/compat/record-release` on that
/// release's jars.
///
/// ```
/// api.jar          the public types and all types in their signatures, without code
/// type-names.txt   the types that only have to keep their names
/// kvproto.txt      see KvprotoListing
/// names.txt        see PublicNames
/// ```
final class ApiRecorder {
  private static final Pattern PUBLIC =
      Pattern.compile(
          "dev\\.cairn\\.((client|embedded|raft|spring|net\\.ready)\\..*"
              + "|cli\\.raw\\.(Cluster|RawClient)|cli\\.txn\\.GrpcTxnCluster"
              + "|server\\.StoreServer|pd\\.PdServer|gateway\\.mapping\\.Decoder)");

  /// The packages and types that are marked "Not a public API". Members that name one are left out.
  private static final Pattern INTERNAL =
      Pattern.compile(
          "dev\\.cairn\\.(.*\\.internal\\..*|client\\.(routing|feed)\\..*"
              + "|client\\.txn\\.ScanOverlay|pd\\.metadata\\.raft\\.RaftTimingConfig"
              + "|(server|pd)\\.config\\.\\w+Extension(\\$.*)?)");

  private static final Pattern KEEPS_NAME = Pattern.compile("dev\\.cairn\\.(base|engine|net)\\..*");
  private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(dev/cairn/[^;<]+)");

  private final ClassPool pool = new ClassPool(true);
  private final Map<String, CtClass> api = new TreeMap<>();

  private ApiRecorder() {}

  /// Arguments: the output directory, the release's checkout, and then Cairn's jars, which must
  /// also be on the class path.
  static void main(String[] arguments) throws Exception {
    var out = Path.of(arguments[0]);
    var recorder = new ApiRecorder();
    var names = new ArrayList<String>();
    var kvproto = new ArrayList<String>();
    for (var name : classNames(List.of(arguments).subList(2, arguments.length))) {
      if (PUBLIC.matcher(name).matches()) {
        recorder.add(name);
      } else if (KEEPS_NAME.matcher(name).matches() && isVisible(recorder.pool.get(name))) {
        names.add(name);
      } else if (name.startsWith("kvproto.") && !name.contains("$")) {
        var members = KvprotoListing.members(name);
        if (!members.isEmpty()) {
          kvproto.add(name + " " + String.join(" ", members));
        }
      }
    }
    Files.write(out.resolve("type-names.txt"), names);
    Files.write(out.resolve("kvproto.txt"), kvproto);
    Files.write(out.resolve("names.txt"), PublicNames.of(Path.of(arguments[1])));
    Files.write(out.resolve("api.jar"), jar(recorder.api.values()));
  }

  static List<String> classNames(List<String> jars) throws IOException {
    var names = new TreeSet<String>();
    for (var jar : jars) {
      try (var zip = new ZipFile(jar)) {
        zip.stream()
            .map(ZipEntry::getName)
            .filter(name -> name.endsWith(".class"))
            .forEach(name -> names.add(name.replace(".class", "").replace('/', '.')));
      }
    }
    return List.copyOf(names);
  }

  static byte[] jar(Collection<CtClass> types) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var zip = new ZipOutputStream(bytes)) {
      for (var type : types) {
        var entry = new ZipEntry(type.getName().replace('.', '/') + ".class");
        entry.setTimeLocal(LocalDateTime.of(2020, 1, 1, 0, 0));
        zip.putNextEntry(entry);
        var file = new ByteArrayOutputStream();
        type.getClassFile().write(new DataOutputStream(file));
        file.writeTo(zip);
      }
    }
    return bytes.toByteArray();
  }

  static boolean isVisible(CtClass type) throws NotFoundException {
    var outer = type.getDeclaringClass();
    return isExported(type.getModifiers()) && (outer == null || isVisible(outer));
  }

  private static boolean isExported(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private void add(String name) throws NotFoundException {
    if (!name.startsWith("dev.cairn.") || isInternal(name) || api.containsKey(name)) {
      return;
    }
    var type = pool.get(name);
    if (!isVisible(type)) {
      return;
    }
    api.put(name, type);
    var file = type.getClassFile();
    for (var member : type.getDeclaredBehaviors()) {
      if (typesInSignature(member).anyMatch(ApiRecorder::isInternal)) {
        member.setModifiers(Modifier.setPrivate(member.getModifiers()));
      }
    }
    var used = new ArrayList<>(List.of(file.getInterfaces()));
    used.add(file.getSuperclass());
    Stream.of(type.getDeclaredClasses()).map(CtClass::getName).forEach(used::add);
    Stream.<CtMember>concat(
            Stream.of(type.getDeclaredBehaviors()), Stream.of(type.getDeclaredFields()))
        .filter(member -> isExported(member.getModifiers()))
        .flatMap(ApiRecorder::typesInSignature)
        .forEach(used::add);
    stripImplementation(file);
    for (var other : used) {
      add(other);
    }
  }

  private static boolean isInternal(String name) {
    return INTERNAL.matcher(name).matches();
  }

  private static Stream<String> typesInSignature(CtMember member) {
    return TYPE_IN_SIGNATURE
        .matcher(member.getSignature() + member.getGenericSignature())
        .results()
        .map(found -> found.group(1).replace('/', '.'));
  }

  private static void stripImplementation(ClassFile file) {
    file.getFields().removeIf(field -> !isExported(field.getAccessFlags()));
    file.getMethods().removeIf(method -> !isExported(method.getAccessFlags()));
    for (var method : file.getMethods()) {
      method.removeCodeAttribute();
      method
          .getAttributes()
          .removeIf(attribute -> !Set.of("Signature", "Exceptions").contains(attribute.getName()));
    }
    file.getAttributes()
        .removeIf(attribute -> !Set.of("Signature", "InnerClasses").contains(attribute.getName()));
    file.compact();
  }
}
