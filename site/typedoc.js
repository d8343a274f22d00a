// A plugin of TypeDoc that shows only what a program can call, with the signature that the program uses.
import { Application, Converter, ReflectionKind, TypeScript } from "typedoc";

/** JavaScript exports each type of a file, also if only the client uses it. */
const INTERNAL_TYPES = ["Connection", "Filled"];

export function load(application) {
  const { converter, options } = application;
  // TypeScript knows this tag of JSDoc, but TypeDoc would warn about it.
  application.on(Application.EVENT_BOOTSTRAP_END, () =>
    options.setValue("blockTags", [...options.getValue("blockTags"), "@implements"]));

  // A type that the package does not export has no page, so the signature shows its definition instead of its name.
  converter.on(Converter.EVENT_BEGIN, (context) => {
    const [program] = context.programs, checker = program.getTypeChecker();
    const exportsOf = (file) => checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)));
    const exported = new Set(options.getValue("entryPoints").flatMap(exportsOf).map(({ name }) => name));
    for (const { name, flags } of program.getRootFileNames().flatMap(exportsOf)) {
      if (flags & TypeScript.SymbolFlags.TypeAlias && !exported.has(name)) context.inlineType.add(name);
    }
  });

  // TypeScript adds the parameter `...args` to a function that reads `arguments`. The client reads it to refuse them.
  // With that parameter, TypeDoc also gives each default to the wrong one of the others.
  converter.on(Converter.EVENT_CREATE_SIGNATURE, (_, signature, declaration) => {
    if (!declaration?.parameters || !(signature.parameters?.length > declaration.parameters.length)) return;
    signature.parameters.pop();
    signature.parameters.forEach((parameter, index) => {
      parameter.defaultValue = declaration.parameters[index].initializer?.getText();
    });
  });

  converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const signature of project.getReflectionsByKind(ReflectionKind.SomeSignature)) {
      const isInternal = signature.comment?.summary[0]?.text.startsWith("Only the client ");
      if (isInternal) project.removeReflection(signature.parent);
    }
    // Filled<O, Options> only makes the type checker refuse an option that may be undefined. A program passes Options.
    for (const parameter of project.getReflectionsByKind(ReflectionKind.Parameter)) {
      if (parameter.type?.name !== "Filled") continue;
      const [written, known] = parameter.type.typeArguments, signature = parameter.parent;
      parameter.type = known;
      signature.typeParameters = signature.typeParameters.filter(({ name }) => name !== written.name);
    }
    for (const type of project.getReflectionsByKind(ReflectionKind.TypeAlias | ReflectionKind.Interface)) {
      if (INTERNAL_TYPES.includes(type.name)) project.removeReflection(type);
    }
  });
}
