import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@EnableAutoConfiguration
@RestController
class SpringApp {
    static void main() {
        SpringApplication.run(SpringApp.class);
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http) {
        return http.authorizeHttpRequests(requests -> requests.anyRequest().authenticated())
                .httpBasic(Customizer.withDefaults()).csrf(csrf -> csrf.ignoringRequestMatchers("/jobs/**"))
                .build();
    }

    @PostMapping("/jobs/report")
    void report() throws InterruptedException {
        Thread.sleep(2_000);
    }
}
