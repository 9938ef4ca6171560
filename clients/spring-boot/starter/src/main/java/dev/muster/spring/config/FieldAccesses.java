package dev.muster.spring.config;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the fields that a bean's constructors and setters use, from the application's class files.
 * It follows calls within the application's packages, but not to the implementations of an
 * interface, and into lambdas only if they are configurers. Not thread-safe.
 */
final class FieldAccesses {
  private static final Log LOG = LogFactory.getLog(FieldAccesses.class);

  /** The interfaces that Spring calls to set something up, such as {@code WebMvcConfigurer}. */
  private static final Pattern CONFIGURER =
      Pattern.compile("org/springframework/.*(Configurer|Customizer)");

  private static final Pattern MAP =
      Pattern.compile("java/util/[\\w/]*(Map|Properties|Hashtable)\\b");

  /** An instruction that refers to a member. A method's name includes its descriptor. */
  private record Access(int opcode, String owner, String member) {}

  private record ClassCode(@Nullable String superclass, Map<String, List<Access>> methods) {}

  private final ConfigurableApplicationContext context;
  private final Map<String, ClassCode> classes = new HashMap<>();

  FieldAccesses(ConfigurableApplicationContext context) {
    this.context = context;
  }

  /** Returns the names of the properties that a bean reads from another one while it is set up. */
  Set<ConfigurationPropertyName> copiedBy(ConfiguredBean reader, ConfiguredBean properties) {
    ConfigurationPropertyName prefix = Objects.requireNonNull(properties.prefix());
    Set<Access> accesses =
        reachableFrom(Stream.concat(reader.creationCode(), configurerMethods(reader)));
    if (properties.isBoundMap()) {
      boolean isGivenToLibrary =
          !reader.isOwn()
              && List.of(context.getBeanFactory().getDependentBeans(properties.name()))
                  .contains(reader.name());
      boolean isOwnCode = reader.isOwn() || reader.hasOwnFactoryMethod();
      return isGivenToLibrary
              || (isOwnCode
                  && accesses.stream().anyMatch(access -> mayRead(access, properties.type())))
          ? Set.of(prefix)
          : Set.of();
    }
    Set<ConfigurationPropertyName> names = new HashSet<>();
    addCopied(accesses, properties.type(), prefix, new HashSet<>(), names);
    return names;
  }

  private static Stream<Method> configurerMethods(ConfiguredBean bean) {
    Set<String> names =
        ClassUtils.getAllInterfacesForClassAsSet(bean.type()).stream()
            .filter(type -> CONFIGURER.matcher(Type.getInternalName(type)).matches())
            .flatMap(type -> Stream.of(type.getMethods()))
            .map(Method::getName)
            .collect(Collectors.toSet());
    return bean.methods().filter(method -> names.contains(method.getName()));
  }

  /** Returns whether an instruction calls a method of any map, or passes one to a library. */
  private boolean mayRead(Access access, Class<?> mapType) {
    return access.opcode == Opcodes.INVOKEVIRTUAL
        && !access.member.equals("<init>()V")
        && (access.owner.equals(Type.getInternalName(mapType))
            || (!isOwn(access.owner) && MAP.matcher(access.owner + " " + access.member).find()));
  }

  private void addCopied(
      Set<Access> accesses,
      Class<?> type,
      ConfigurationPropertyName prefix,
      Set<Class<?>> enclosing,
      Set<ConfigurationPropertyName> names) {
    enclosing.add(type);
    ReflectionUtils.doWithFields(
        type,
        field -> {
          Class<?> nested = field.getType();
          ConfigurationPropertyName name = BeanProperty.nameOf(prefix, field.getName());
          if (!BeanProperty.isBacking(field)) {
            names.add(prefix); // The field may be derived from any property.
          } else if (isNestedBean(nested) && !enclosing.contains(nested)) {
            addCopied(accesses, nested, name, enclosing, names);
          } else {
            names.add(name);
          }
        },
        field ->
            Stream.of(type, field.getDeclaringClass())
                .map(owner ->
                    new Access(Opcodes.GETFIELD, Type.getInternalName(owner), field.getName()))
                .anyMatch(accesses::contains));
    enclosing.remove(type);
  }

  /** Returns the names of the fields that the methods may assign. */
  Set<String> fieldsAssignedBy(List<Method> methods) {
    return reachableFrom(methods.stream()).stream()
        .filter(access -> access.opcode == Opcodes.PUTFIELD || access.opcode == Opcodes.PUTSTATIC)
        .map(Access::member)
        .collect(Collectors.toSet());
  }

  /** Returns the static fields that creating and binding the bean may assign. */
  List<Field> staticsWrittenBy(ConfiguredBean bean) {
    Set<Class<?>> bound = new HashSet<>();
    if (bean.prefix() != null) {
      addWithNested(bean.type(), bound);
    }
    Stream<Method> setters =
        bound.stream()
            .flatMap(type -> BeanProperty.of(type).stream())
            .flatMap(property -> property.setters().stream());
    return reachableFrom(Stream.concat(bean.creationCode(), setters)).stream()
        .filter(access -> access.opcode == Opcodes.PUTSTATIC && isOwn(access.owner))
        .flatMap(access ->
            Stream.ofNullable(
                ReflectionUtils.findField(
                    ClassUtils.resolveClassName(
                        access.owner.replace('/', '.'), context.getClassLoader()),
                    access.member)))
        .toList();
  }

  private void addWithNested(Class<?> type, Set<Class<?>> types) {
    if (types.add(type)) {
      ReflectionUtils.doWithFields(
          type,
          field -> addWithNested(field.getType(), types),
          field -> isNestedBean(field.getType()) && BeanProperty.isBacking(field));
    }
  }

  private boolean isNestedBean(Class<?> type) {
    return isOwn(type.getName()) && BeanProperty.isJavaBean(type);
  }

  private boolean isOwn(String className) {
    return ConfiguredBean.isOwn(context, className.replace('/', '.'));
  }

  private Set<Access> reachableFrom(Stream<? extends Executable> roots) {
    Set<Access> found = new HashSet<>();
    Deque<Access> pending = new ArrayDeque<>(roots.map(FieldAccesses::callOf).toList());
    while (!pending.isEmpty()) {
      Access access = pending.pop();
      if (found.add(access) && access.opcode == Opcodes.INVOKEVIRTUAL) {
        pending.addAll(instructions(access.owner, access.member));
      }
    }
    return found;
  }

  private static Access callOf(Executable code) {
    return new Access(
        Opcodes.INVOKEVIRTUAL,
        Type.getInternalName(code.getDeclaringClass()),
        code instanceof Method method
            ? method.getName() + Type.getMethodDescriptor(method)
            : "<init>" + Type.getConstructorDescriptor((Constructor<?>) code));
  }

  private List<Access> instructions(@Nullable String owner, String method) {
    if (owner == null || !isOwn(owner)) {
      return List.of();
    }
    ClassCode code = classes.computeIfAbsent(owner, this::parse);
    List<Access> declared = code.methods.get(method);
    return declared == null ? instructions(code.superclass, method) : declared;
  }

  /** Records every kind of call as {@code INVOKEVIRTUAL}. */
  private ClassCode parse(String owner) {
    Map<String, List<Access>> methods = new HashMap<>();
    try (InputStream file = context.getResource("classpath:" + owner + ".class").getInputStream()) {
      ClassReader reader = new ClassReader(file);
      reader.accept(
          new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(
                int flags, String name, String descriptor, String signature, String[] exceptions) {
              return new Collector(
                  methods.computeIfAbsent(name + descriptor, method -> new ArrayList<>()));
            }
          },
          ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
      return new ClassCode(reader.getSuperName(), methods);
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("Cannot tell which properties " + owner + " copies: " + e);
      return new ClassCode(null, methods);
    }
  }

  private static final class Collector extends MethodVisitor {
    private final List<Access> accesses;

    Collector(List<Access> accesses) {
      super(SpringAsmInfo.ASM_VERSION);
      this.accesses = accesses;
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      if (CONFIGURER.matcher(Type.getReturnType(descriptor).getInternalName()).matches()) {
        for (Object argument : arguments) {
          if (argument instanceof Handle body) {
            accesses.add(
                new Access(
                    Opcodes.INVOKEVIRTUAL, body.getOwner(), body.getName() + body.getDesc()));
          }
        }
      }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      accesses.add(new Access(opcode, owner, name));
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      accesses.add(new Access(Opcodes.INVOKEVIRTUAL, owner, name + descriptor));
    }
  }
}
