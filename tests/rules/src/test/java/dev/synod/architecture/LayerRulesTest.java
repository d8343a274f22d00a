package dev.synod.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import dev.synod.architecture.fixture.Offender;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
final class LayerRulesTest {

    @ParameterizedTest
    @EnumSource
    void aPackageUsesOnlyItsAllowedDependencies(Layer layer) {
        dependencyRuleOf(layer).check(layer.classes());
    }

    @ParameterizedTest
    @EnumSource
    void everyPackageSaysWhatItIsForAndIsNullMarked(Layer layer) {
        var packages = new TreeSet<String>();
        layer.classes().forEach(type -> packages.add(type.getPackageName()));
        assertThat(packages).isNotEmpty().allSatisfy(
                name -> assertThat(Class.forName(name + ".package-info")).hasAnnotation(NullMarked.class));
    }

    @ParameterizedTest
    @EnumSource
    void aClassIsFinalUnlessItIsMadeToBeExtended(Layer layer) {
        assertThat(layer.classes()).filteredOn(LayerRulesTest::isExtensibleByAccident).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aNameSaysWhatAClassIs(Layer layer) {
        namesOf(layer).check(layer.classes());
    }

    @Test
    void theRulesFailOnAClassThatBreaksThem() {
        JavaClasses offender = new ClassFileImporter().importClasses(Offender.class);
        ArchRule rule = onlyTouching("..fixture..", List.of("java.lang..", "java.util"));
        assertThatThrownBy(() -> rule.check(offender)).isInstanceOf(AssertionError.class)
                .hasMessageContaining("java.time.Instant")
                .hasMessageContaining("java.io.IOException");
        assertThat(new ClassFileImporter().importClasses(ExtensibleByAccident.class))
                .allMatch(LayerRulesTest::isExtensibleByAccident);
    }

    private static ArchRule dependencyRuleOf(Layer layer) {
        return onlyTouching(layer.packages, layer.dependencies);
    }

    private static ArchRule onlyTouching(String packages, List<String> dependencies) {
        var allowed = new ArrayList<>(dependencies);
        allowed.add(packages);
        allowed.add("org.jspecify.annotations");
        return classes().that().resideInAPackage(packages)
                .should().onlyDependOnClassesThat().resideInAnyPackage(allowed.toArray(String[]::new));
    }

    private static ArchRule namesOf(Layer layer) {
        return noClasses().that().resideInAPackage(layer.packages)
                .should().haveNameMatching(".*(Manager|Helper|Utils?|Impl|Base)(\\$.*)?")
                .because("a name that fits anything says nothing");
    }

    private static boolean isExtensibleByAccident(JavaClass type) {
        return !type.isInterface()
                && !type.isEnum()
                && !type.isAnonymousClass()
                && !type.getModifiers().contains(JavaModifier.FINAL)
                && !type.getModifiers().contains(JavaModifier.ABSTRACT);
    }

    /** Not final, and nothing says that it should not be. */
    private static class ExtensibleByAccident {}
}
